<cib validate-with="pacemaker-2.10" crm_feature_set="3.0.14" admin_epoch="0" epoch="7" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-name" name="cluster-name" value="shop"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="168430091" uname="alpha"/>
      <node id="168430092" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="ipmi-alpha" class="stonith" type="external/ipmi">
        <instance_attributes id="ipmi-alpha-instance_attributes">
          <nvpair id="ipmi-alpha-p-hostname" name="hostname" value="alpha"/>
          <nvpair id="ipmi-alpha-p-ipaddr" name="ipaddr" value="192.0.2.11"/>
          <nvpair id="ipmi-alpha-p-passwd" name="passwd" value="fence-secret"/>
        </instance_attributes>
      </primitive>
      <primitive id="ipmi-beta" class="stonith" type="external/ipmi">
        <instance_attributes id="ipmi-beta-instance_attributes">
          <nvpair id="ipmi-beta-p-hostname" name="hostname" value="beta"/>
          <nvpair id="ipmi-beta-p-ipaddr" name="ipaddr" value="192.0.2.12"/>
          <nvpair id="ipmi-beta-p-passwd" name="passwd" value="fence-secret"/>
        </instance_attributes>
      </primitive>
      <clone id="sbd-clone">
        <primitive id="sbd" class="stonith" type="fence_sbd"/>
      </clone>
      <master id="ms_store">
        <meta_attributes id="ms_store-meta_attributes">
          <nvpair id="ms_store-m-notify" name="notify" value="true"/>
          <nvpair id="ms_store-m-master-max" name="master-max" value="1"/>
        </meta_attributes>
        <primitive id="p_store" class="ocf" provider="linbit" type="drbd">
          <instance_attributes id="p_store-instance_attributes">
            <nvpair id="p_store-p-drbd_resource" name="drbd_resource" value="shop"/>
          </instance_attributes>
          <operations>
            <op id="p_store-op0" name="monitor" interval="29s" role="Master"/>
            <op id="p_store-op1" name="monitor" interval="31s" role="Slave"/>
            <op id="p_store-op2" name="promote" interval="0" timeout="90s"/>
          </operations>
        </primitive>
      </master>
      <primitive id="shop_fs" class="ocf" provider="heartbeat" type="Filesystem">
        <instance_attributes id="shop_fs-instance_attributes">
          <nvpair id="shop_fs-p-device" name="device" value="/dev/drbd0"/>
          <nvpair id="shop_fs-p-directory" name="directory" value="/srv/shop"/>
          <nvpair id="shop_fs-p-fstype" name="fstype" value="ext4"/>
        </instance_attributes>
        <operations>
          <op id="shop_fs-op0" name="monitor" interval="10s"/>
          <op id="shop_fs-op1" name="stop" interval="0" timeout="5min"/>
        </operations>
      </primitive>
      <primitive id="shop_db" class="ocf" provider="heartbeat" type="mysql">
        <instance_attributes id="shop_db-instance_attributes">
          <nvpair id="shop_db-p-datadir" name="datadir" value="/srv/shop/db"/>
          <nvpair id="shop_db-p-additional_parameters" name="additional_parameters" value="--ssl "/>
          <nvpair id="shop_db-p-test_passwd" name="test_passwd" value="db-secret"/>
        </instance_attributes>
        <meta_attributes id="shop_db-meta_attributes">
          <nvpair id="shop_db-m-migration-threshold" name="migration-threshold" value="3"/>
          <nvpair id="shop_db-m-failure-timeout" name="failure-timeout" value="2h"/>
        </meta_attributes>
        <operations>
          <op id="shop_db-op0" name="monitor" interval="10s" on-fail="standby" start-delay="30s"/>
        </operations>
      </primitive>
      <primitive id="shop_ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="shop_ip-instance_attributes">
          <nvpair id="shop_ip-p-ip" name="ip" value="10.88.0.50"/>
          <nvpair id="shop_ip-p-cidr_netmask" name="cidr_netmask" value="32"/>
        </instance_attributes>
        <operations>
          <op id="shop_ip-op0" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="base-clone">
        <meta_attributes id="base-clone-meta_attributes">
          <nvpair id="base-clone-m-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <group id="base">
          <primitive id="media" class="ocf" provider="heartbeat" type="Filesystem">
            <instance_attributes id="media-instance_attributes">
              <nvpair id="media-p-device" name="device" value="nas:/media"/>
              <nvpair id="media-p-directory" name="directory" value="/media"/>
              <nvpair id="media-p-fstype" name="fstype" value="nfs"/>
            </instance_attributes>
            <operations>
              <op id="media-op0" name="monitor" interval="10s"/>
            </operations>
          </primitive>
          <primitive id="cache" class="systemd" type="memcached">
            <operations>
              <op id="cache-op0" name="monitor" interval="10s"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <group id="web">
        <primitive id="web.ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="web.ip-instance_attributes">
            <nvpair id="web.ip-p-ip" name="ip" value="10.88.0.51"/>
            <nvpair id="web.ip-p-cidr_netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations>
            <op id="web.ip-op0" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="_httpd" class="lsb" type="apache2"/>
      </group>
      <primitive id="mailer" class="ocf" provider="heartbeat" type="MailTo">
        <instance_attributes id="mailer-instance_attributes">
          <nvpair id="mailer-p-email" name="email" value="ops@example.org"/>
        </instance_attributes>
        <meta_attributes id="mailer-meta_attributes">
          <nvpair id="mailer-m-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op id="mailer-op0" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="ping-clone">
        <primitive id="ping" class="ocf" provider="pacemaker" type="ping">
          <instance_attributes id="ping-instance_attributes">
            <nvpair id="ping-p-host_list" name="host_list" value="10.88.0.1"/>
          </instance_attributes>
          <operations>
            <op id="ping-op0" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="spread">
        <meta_attributes id="spread-meta_attributes">
          <nvpair id="spread-m-globally-unique" name="globally-unique" value="true"/>
        </meta_attributes>
        <primitive id="worker" class="ocf" provider="heartbeat" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="fs-on-store" rsc="shop_fs" with-rsc="ms_store" with-rsc-role="Master" score="INFINITY"/>
      <rsc_order id="fs-after-store" first="ms_store" first-action="promote" then="shop_fs" then-action="start"/>
      <rsc_colocation id="shop-together" score="INFINITY">
        <resource_set id="shop-together-set">
          <resource_ref id="shop_fs"/>
          <resource_ref id="shop_db"/>
          <resource_ref id="shop_ip"/>
        </resource_set>
      </rsc_colocation>
      <rsc_order id="shop-order">
        <resource_set id="shop-order-set">
          <resource_ref id="shop_fs"/>
          <resource_ref id="shop_db"/>
          <resource_ref id="shop_ip"/>
        </resource_set>
      </rsc_order>
      <rsc_colocation id="web-on-base" rsc="web" with-rsc="base-clone" score="INFINITY"/>
      <rsc_order id="web-after-base" first="base-clone" then="web"/>
      <rsc_order id="base-after-ping" first="ping-clone" then="base-clone" kind="Optional"/>
      <rsc_order id="mailer-after-web" first="web" then="mailer" symmetrical="false"/>
      <rsc_location id="web-prefers-beta" rsc="web" node="beta" score="50"/>
      <rsc_location id="mailer-not-on-beta" rsc="mailer" node="beta" score="-INFINITY"/>
      <rsc_location id="web-connected" rsc="web">
        <rule id="web-connected-rule" score="-INFINITY">
          <expression id="web-connected-test" attribute="pingd" operation="eq" value="0"/>
        </rule>
      </rsc_location>
    </constraints>
    <fencing-topology>
      <fencing-level id="level-alpha-1" target="alpha" index="1" devices="ipmi-alpha"/>
      <fencing-level id="level-alpha-2" target="alpha" index="2" devices="sbd"/>
      <fencing-level id="level-beta-1" target="beta" index="1" devices="ipmi-beta"/>
      <fencing-level id="level-beta-2" target="beta" index="2" devices="sbd"/>
    </fencing-topology>
    <op_defaults>
      <meta_attributes id="operations-meta_attributes">
        <nvpair id="operations-m-timeout" name="timeout" value="45s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status/>
</cib>
