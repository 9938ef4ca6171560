<!--
  A cluster with known member addresses (docs/internals/raft.md). FD_SOCK2 and CLIENT are omitted: both listen on all addresses without TLS.
  RaftChannel enables TLS by setting the transport's socket factory.
-->
<config xmlns="urn:org:jgroups">
  <raft.GuardedTcp bind_addr="${muster.raft.address}" bind_port="${muster.raft.port}" port_range="0"
       external_addr="${raft.external_addr:}"
       enable_suspect_events="true" non_blocking_sends="true" max_send_queue="512"
       tcp_nodelay="true" sock_conn_timeout="300" max_length="8M"
       bundler_type="no-bundler" message_processing_policy="direct"
       thread_pool.min_threads="2" thread_pool.max_threads="64" thread_pool.keep_alive_time="30000"
       diag.enabled="false"/>
  <!-- The request is repeated within the join timeout. If it were lost, a member would know only some others until MERGE3 runs. -->
  <TCPPING initial_hosts="${muster.raft.hosts}" port_range="0" num_discovery_runs="3"/>
  <MERGE3 min_interval="1000" max_interval="5000"/>
  <FD_ALL3 timeout="4000" interval="1000"/>
  <VERIFY_SUSPECT2 timeout="300"/>
  <pbcast.NAKACK2 use_mcast_xmit="false" xmit_interval="200"/>
  <UNICAST3 xmit_interval="200"/>
  <pbcast.STABLE desired_avg_gossip="10000" max_bytes="16M"/>
  <raft.NO_DUPES/>
  <pbcast.GMS print_local_addr="false" join_timeout="500" max_join_attempts="20"/>
  <UFC max_credits="32M" min_threshold="0.4"/>
  <MFC max_credits="64M" min_threshold="0.4"/>
  <raft.GuardedFrag frag_size="60K"/>
  <!-- Without raft_id, the library looks up the local host name, which may not resolve. -->
  <raft.GuardedRaft raft_id="${muster.raft.id}"/>
</config>
