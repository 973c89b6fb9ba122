<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --include=all --inactive">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2026-12-31 03:48:31Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="db-1" id="1" with_quorum="true" mixed_version="false"/>
    <last_update time="Thu Dec 31 03:48:32 2026"/>
    <last_change time="Thu Dec 31 03:48:14 2026" user="root" client="cibadmin" origin="db-2"/>
    <nodes_configured number="2"/>
    <resources_configured number="4" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="false" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="db-1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="3" type="member"/>
    <node name="db-2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="3" type="member"/>
  </nodes>
  <resources>
    <clone id="sql.db.clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="sql.db" resource_agent="ocf:bulkhead:replicated-postgresql" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="db-1" id="1" cached="true"/>
      </resource>
      <resource id="sql.db" resource_agent="ocf:bulkhead:replicated-postgresql" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="db-2" id="2" cached="true"/>
      </resource>
    </clone>
    <group id="sql" number_resources="1" managed="true" disabled="false">
      <resource id="sql.ip" resource_agent="ocf:bulkhead:ip-address" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="2">
        <node name="db-1" id="1" cached="true"/>
        <node name="db-2" id="2" cached="true"/>
      </resource>
    </group>
    <resource id="sql.ip.gate" resource_agent="ocf:bulkhead:gate" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="2">
      <node name="db-1" id="1" cached="true"/>
      <node name="db-2" id="2" cached="true"/>
    </resource>
  </resources>
  <node_attributes>
    <node name="db-1">
      <attribute name="bulkhead-formed" value="1"/>
      <attribute name="bulkhead-replication-sql.db" value="catching-up"/>
      <attribute name="bulkhead-supports" value="3"/>
      <attribute name="bulkhead-witness-sql.db" value="ready"/>
      <attribute name="master-sql.db" value="1000"/>
    </node>
    <node name="db-2">
      <attribute name="bulkhead-replication-sql.db" value="catching-up"/>
      <attribute name="bulkhead-supports" value="3"/>
      <attribute name="bulkhead-witness-sql.db" value="waiting"/>
      <attribute name="master-sql.db" value="2000"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="db-1">
      <resource_history id="sql.ip" orphan="false" migration-threshold="4">
        <operation_history call="22" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:00 2026" exec-time="44ms" queue-time="0ms"/>
        <operation_history call="24" task="monitor" rc="0" rc_text="ok" interval="1000ms" last-rc-change="Thu Dec 31 03:48:00 2026" exec-time="57ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="sql.ip.gate" orphan="false" migration-threshold="1000000">
        <operation_history call="37" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:04 2026" exec-time="139ms" queue-time="0ms"/>
        <operation_history call="40" task="monitor" rc="0" rc_text="ok" interval="2000ms" last-rc-change="Thu Dec 31 03:48:04 2026" exec-time="390ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="sql.db" orphan="false" migration-threshold="4">
        <operation_history call="25" task="promote" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:00 2026" exec-time="690ms" queue-time="0ms"/>
        <operation_history call="28" task="monitor" rc="8" rc_text="promoted" interval="1000ms" last-rc-change="Thu Dec 31 03:48:02 2026" exec-time="992ms" queue-time="10ms"/>
      </resource_history>
    </node>
    <node name="db-2">
      <resource_history id="sql.ip" orphan="false" migration-threshold="4">
        <operation_history call="41" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:22 2026" exec-time="119ms" queue-time="0ms"/>
        <operation_history call="43" task="monitor" rc="0" rc_text="ok" interval="1000ms" last-rc-change="Thu Dec 31 03:48:22 2026" exec-time="46ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="sql.ip.gate" orphan="false" migration-threshold="1000000">
        <operation_history call="48" task="start" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:23 2026" exec-time="35ms" queue-time="0ms"/>
        <operation_history call="50" task="monitor" rc="0" rc_text="ok" interval="2000ms" last-rc-change="Thu Dec 31 03:48:23 2026" exec-time="175ms" queue-time="7ms"/>
      </resource_history>
      <resource_history id="sql.db" orphan="false" migration-threshold="4">
        <operation_history call="44" task="promote" rc="0" rc_text="ok" last-rc-change="Thu Dec 31 03:48:22 2026" exec-time="920ms" queue-time="0ms"/>
        <operation_history call="47" task="monitor" rc="8" rc_text="promoted" interval="1000ms" last-rc-change="Thu Dec 31 03:48:24 2026" exec-time="668ms" queue-time="0ms"/>
      </resource_history>
    </node>
  </node_history>
  <status code="0" message="OK"/>
</pacemaker-result>
