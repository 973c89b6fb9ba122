<pacemaker-result api-version="2.25" request="crm_mon -1rfoA --output-as=xml">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2026-12-31 02:35:29Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="db-2" id="2" with_quorum="true" mixed_version="false"/>
    <last_update time="Thu Dec 31 02:35:30 2026"/>
    <last_change time="Thu Dec 31 02:34:48 2026" user="root" client="cibadmin" origin="db-1"/>
    <nodes_configured number="2"/>
    <resources_configured number="6" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="db-1" id="1" online="false" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="true" health="green" shutdown="false" expected_up="true" is_dc="false" resources_running="4" type="member"/>
    <node name="db-2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="4" type="member"/>
  </nodes>
  <resources>
    <clone id="sql.db.clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="sql.db" resource_agent="ocf:bulkhead:replicated-postgresql" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="db-1" id="1" cached="false"/>
      </resource>
      <resource id="sql.db" resource_agent="ocf:bulkhead:replicated-postgresql" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="db-2" id="2" cached="true"/>
      </resource>
    </clone>
    <group id="sql" number_resources="1" managed="true" disabled="false">
      <resource id="sql.ip" resource_agent="ocf:bulkhead:ip-address" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="2">
        <node name="db-1" id="1" cached="false"/>
        <node name="db-2" id="2" cached="true"/>
      </resource>
    </group>
    <resource id="fence-db-1" resource_agent="stonith:fence_bulkhead_lab" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="db-2" id="2" cached="true"/>
    </resource>
    <resource id="fence-db-2" resource_agent="stonith:fence_bulkhead_lab" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="db-1" id="1" cached="false"/>
    </resource>
    <resource id="sql.ip.gate" resource_agent="ocf:bulkhead:gate" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="2">
      <node name="db-1" id="1" cached="false"/>
      <node name="db-2" id="2" cached="true"/>
    </resource>
  </resources>
  <node_attributes>
    <node name="db-2">
      <attribute name="bulkhead-replication-sql.db" value="catching-up"/>
      <attribute name="bulkhead-supports" value="2"/>
      <attribute name="bulkhead-witness-sql.db" value="waiting"/>
      <attribute name="master-sql.db" value="2000"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="db-2">
      <resource_history id="sql.ip" orphan="false" migration-threshold="4">
        <operation_history call="39" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 02:35:19 2026" exec-time="41ms" queue-time="0ms"/>
        <operation_history call="41" task="monitor" rc="0" rc_text="ok" interval="1000ms" last-rc-change="Thu Dec 31 02:35:20 2026" exec-time="16ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="sql.ip.gate" orphan="false" migration-threshold="1000000">
        <operation_history call="46" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 02:35:20 2026" exec-time="45ms" queue-time="0ms"/>
        <operation_history call="48" task="monitor" rc="0" rc_text="ok" interval="2000ms" last-rc-change="Thu Dec 31 02:35:20 2026" exec-time="116ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="fence-db-1" orphan="false" migration-threshold="1000000">
        <operation_history call="23" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 02:34:39 2026" exec-time="190ms" queue-time="0ms"/>
        <operation_history call="29" task="monitor" rc="0" rc_text="ok" interval="60000ms" last-rc-change="Thu Dec 31 02:34:39 2026" exec-time="166ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="sql.db" orphan="false" migration-threshold="4">
        <operation_history call="42" task="promote" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 02:35:20 2026" exec-time="437ms" queue-time="0ms"/>
        <operation_history call="45" task="monitor" rc="8" rc_text="promoted" interval="1000ms" last-rc-change="Thu Dec 31 02:35:20 2026" exec-time="487ms" queue-time="0ms"/>
      </resource_history>
    </node>
  </node_history>
  <fence_history>
    <fence_event action="reboot" target="db-1" client="pacemaker-controld.845" origin="db-2" status="pending" extended-status="1"/>
  </fence_history>
  <bans>
    <ban id="sql.db.clone.unscored.rule" resource="sql.db.clone" node="db-1" weight="-1000000" promoted-only="true" master_only="true"/>
    <ban id="fence-db-2-not-on-db-2" resource="fence-db-2" node="db-2" weight="-1000000" promoted-only="false" master_only="false"/>
    <ban id="fence-db-1-not-on-db-1" resource="fence-db-1" node="db-1" weight="-1000000" promoted-only="false" master_only="false"/>
  </bans>
  <status code="0" message="OK"/>
</pacemaker-result>
