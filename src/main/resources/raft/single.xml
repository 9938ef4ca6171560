<!-- A single-node cluster. Messages stay in the process, and no port is opened. -->
<config xmlns="urn:org:jgroups">
  <SHARED_LOOPBACK thread_pool.min_threads="1" thread_pool.max_threads="8" diag.enabled="false" bind_addr="127.0.0.1"/>
  <SHARED_LOOPBACK_PING/>
  <pbcast.NAKACK2 use_mcast_xmit="false"/>
  <UNICAST3/>
  <pbcast.STABLE desired_avg_gossip="60000" max_bytes="4M"/>
  <pbcast.GMS print_local_addr="false" join_timeout="10" max_join_attempts="1"/>
  <FRAG2 frag_size="60K"/>
  <!-- Without raft_id, the library looks up the local host name, which may not resolve. -->
  <raft.GuardedRaft raft_id="${muster.raft.id}"/>
</config>
