package dev.muster.service;

import dev.muster.access.permission.Verb;
import org.jspecify.annotations.Nullable;

/** The operations that callers request, with their audit name, permission and audit policy. */
public enum Action {
  // Reads
  READ("read", Verb.READ, Audit.DENIALS),
  /**
   * A read that needs any permission on the resource or below it. The service filters the result.
   */
  BROWSE("read", null, Audit.DENIALS),
  ADMIN_READ("read", Verb.ADMIN, Audit.DENIALS),
  /** Recorded instead of a read that returned a secret to a person. */
  SECRET_REVEAL("secret.reveal", Verb.REVEAL, Audit.ALWAYS),
  /** Recorded instead of a read that returned a secret's keys, with masks for their values. */
  SECRET_INSPECT("secret.inspect", Verb.REVEAL, Audit.ALWAYS),

  // Namespaces and configuration
  NAMESPACE_PUT("namespace.put", Verb.ADMIN, Audit.ALWAYS),
  NAMESPACE_DELETE("namespace.delete", Verb.ADMIN, Audit.ALWAYS),
  CONFIG_PUT("config.put", Verb.PUBLISH, Audit.ALWAYS),
  CONFIG_DELETE("config.delete", Verb.PUBLISH, Audit.ALWAYS),
  CONFIG_RENAME("config.rename", Verb.PUBLISH, Audit.ALWAYS),
  CONFIG_RESTORE("config.restore", Verb.PUBLISH, Audit.ALWAYS),
  HISTORY_PURGE("history.purge", Verb.ADMIN, Audit.ALWAYS),
  CONFIG_IMPORT("config.import", Verb.PUBLISH, Audit.ALWAYS),
  CONFIG_COPY("config.copy", Verb.PUBLISH, Audit.ALWAYS),
  CONFIG_PROMOTE("config.promote", Verb.PUBLISH, Audit.ALWAYS),
  IMPORT_OR_COPY_DRY_RUN("read", Verb.PUBLISH, Audit.DENIALS),
  METADATA_PUT("metadata.put", Verb.PUBLISH, Audit.ALWAYS),
  PROPERTY_PUT("property.put", Verb.PUBLISH, Audit.ALWAYS),
  PROPERTY_DELETE("property.delete", Verb.PUBLISH, Audit.ALWAYS),
  SCHEMA_PUT("schema.put", Verb.PUBLISH, Audit.ALWAYS),
  SCHEMA_DELETE("schema.delete", Verb.PUBLISH, Audit.ALWAYS),
  ROLLOUT_PUT("rollout.put", Verb.PUBLISH, Audit.ALWAYS),
  ROLLOUT_CHANGE("rollout.change", Verb.PUBLISH, Audit.ALWAYS),
  ROLLOUT_PROMOTE("rollout.promote", Verb.PUBLISH, Audit.ALWAYS),
  ROLLOUT_DELETE("rollout.delete", Verb.PUBLISH, Audit.ALWAYS),
  TIMELINE_UNDO("timeline.undo", Verb.WRITE, Audit.ALWAYS),
  BAKE_END("bake.end", Verb.PUBLISH, Audit.ALWAYS),
  PROMETHEUS_PUT("prometheus.put", Verb.ADMIN, Audit.ALWAYS),
  PROMETHEUS_DELETE("prometheus.delete", Verb.ADMIN, Audit.ALWAYS),
  SOURCE_PUT("source.put", Verb.ADMIN, Audit.ALWAYS),
  SOURCE_PREVIEW("source.preview", Verb.ADMIN, Audit.ALWAYS),
  SOURCE_DELETE("source.delete", Verb.ADMIN, Audit.ALWAYS),
  SOURCE_SYNC("source.sync", Verb.PUBLISH, Audit.ALWAYS),
  DELIVERY_REPORT_PUT("report.put", Verb.READ, Audit.DENIALS),
  PROCESS_END("process.end", Verb.READ, Audit.DENIALS),
  RESTART_CONSENT("restart.consent", Verb.REGISTER, Audit.DENIALS),
  RESTART_PAUSE("restart.pause", Verb.PUBLISH, Audit.ALWAYS),
  RESTART_CONTINUE("restart.continue", Verb.PUBLISH, Audit.ALWAYS),

  // Change requests. Permissions are checked for each item that a request changes.
  CHANGE_REQUEST_CREATE("change-request.create", null, Audit.ALWAYS),
  CHANGE_REQUEST_PUT("change-request.put", null, Audit.ALWAYS),
  CHANGE_REQUEST_DELETE("change-request.delete", null, Audit.ALWAYS),
  CHANGE_REQUEST_APPROVE("change-request.approve", null, Audit.ALWAYS),
  CHANGE_REQUEST_UNAPPROVE("change-request.unapprove", null, Audit.ALWAYS),
  CHANGE_REQUEST_REJECT("change-request.reject", null, Audit.ALWAYS),
  CHANGE_REQUEST_COMMENT("change-request.comment", null, Audit.ALWAYS),
  CHANGE_REQUEST_REBASE("change-request.rebase", null, Audit.ALWAYS),
  CHANGE_REQUEST_SCHEDULE("change-request.schedule", null, Audit.ALWAYS),
  CHANGE_REQUEST_PUBLISH("change-request.publish", null, Audit.ALWAYS),
  CHANGE_REQUEST_FORCE_PUBLISH("change-request.force-publish", Verb.ADMIN, Audit.ALWAYS),

  // Bridges
  BRIDGE_PUT("bridge.put", Verb.ADMIN, Audit.ALWAYS),
  BRIDGE_PREVIEW("bridge.preview", Verb.ADMIN, Audit.ALWAYS),
  BRIDGE_SYNC("bridge.sync", Verb.ADMIN, Audit.ALWAYS),
  BRIDGE_DELETE("bridge.delete", Verb.ADMIN, Audit.ALWAYS),
  REGION_SUPERSEDE("region.supersede", Verb.ADMIN, Audit.ALWAYS),
  REGION_RESUME("region.resume", Verb.ADMIN, Audit.ALWAYS),

  // Webhooks
  WEBHOOK_PUT("webhook.put", Verb.ADMIN, Audit.ALWAYS),
  WEBHOOK_DELETE("webhook.delete", Verb.ADMIN, Audit.ALWAYS),
  WEBHOOK_TEST("webhook.test", Verb.ADMIN, Audit.ALWAYS),
  WEBHOOK_RETRY("webhook.retry", Verb.ADMIN, Audit.ALWAYS),
  WEBHOOK_RESEND("webhook.resend", Verb.ADMIN, Audit.ALWAYS),

  // Discovery
  SERVICE_PUT("service.put", Verb.WRITE, Audit.ALWAYS),
  SERVICE_DELETE("service.delete", Verb.WRITE, Audit.ALWAYS),
  WEIGHTS_PUT("weights.put", Verb.WRITE, Audit.ALWAYS),
  PROTECTION_DELETE("protection.delete", Verb.WRITE, Audit.ALWAYS),
  OUTAGE_DELETE("outage.delete", Verb.WRITE, Audit.ALWAYS),
  ZONE_PROTECTION_DELETE("protection.delete", Verb.ADMIN, Audit.ALWAYS),
  MAINTENANCE_PUT("maintenance.put", Verb.ADMIN, Audit.ALWAYS),
  MAINTENANCE_DELETE("maintenance.delete", Verb.ADMIN, Audit.ALWAYS),
  INSTANCE_PUT("instance.put", Verb.REGISTER, Audit.DENIALS),
  /** An operator's override, or a registration that disables or enables an instance. */
  INSTANCE_UPDATE("instance.update", Verb.REGISTER, Audit.ALWAYS),
  INSTANCE_DELETE("instance.delete", Verb.REGISTER, Audit.DENIALS),
  LEASE_STREAM("read", Verb.REGISTER, Audit.DENIALS),
  DRAIN_PUT("drain.put", Verb.REGISTER, Audit.ALWAYS),
  DRAIN_DELETE("drain.delete", Verb.REGISTER, Audit.ALWAYS),
  SUBSCRIBER_PUT("subscriber.put", Verb.READ, Audit.DENIALS),
  SUBSCRIBER_DELETE("subscriber.delete", Verb.READ, Audit.DENIALS),

  // Sessions. The session secret authorizes these.
  SESSION_CREATE("session.create", null, Audit.DENIALS),
  SESSION_PUT("session.put", null, Audit.DENIALS),
  SESSION_DELETE("session.delete", null, Audit.DENIALS),
  SESSION_STREAM("read", null, Audit.DENIALS),
  /** Ends a session without its secret. */
  SESSION_FORCE_DELETE("session.force-delete", Verb.ADMIN, Audit.ALWAYS),

  // Coordination
  LOCK_PUT("lock.put", Verb.LOCK, Audit.DENIALS),
  LOCK_DELETE("lock.delete", Verb.LOCK, Audit.DENIALS),
  LOCK_FORCE_RELEASE("lock.force-release", Verb.ADMIN, Audit.ALWAYS),
  ELECTION_PUT("election.put", Verb.LOCK, Audit.DENIALS),
  ELECTION_DELETE("election.delete", Verb.LOCK, Audit.DENIALS),
  ELECTION_FORCE_RELEASE("election.force-release", Verb.ADMIN, Audit.ALWAYS),
  SEMAPHORE_PUT("semaphore.put", Verb.LOCK, Audit.DENIALS),
  SEMAPHORE_DELETE("semaphore.delete", Verb.LOCK, Audit.DENIALS),
  SEMAPHORE_FORCE_RELEASE("semaphore.force-release", Verb.ADMIN, Audit.ALWAYS),
  COUNTER_CREATE("counter.create", Verb.LOCK, Audit.DENIALS),
  COUNTER_PUT("counter.put", Verb.LOCK, Audit.DENIALS),
  COUNTER_DELETE("counter.delete", Verb.LOCK, Audit.DENIALS),
  BARRIER_PUT("barrier.put", Verb.LOCK, Audit.DENIALS),
  BARRIER_DELETE("barrier.delete", Verb.LOCK, Audit.DENIALS),
  DOUBLE_BARRIER_PUT("double-barrier.put", Verb.LOCK, Audit.DENIALS),
  DOUBLE_BARRIER_DELETE("double-barrier.delete", Verb.LOCK, Audit.DENIALS),
  GROUP_PUT("group.put", Verb.LOCK, Audit.DENIALS),
  GROUP_DELETE("group.delete", Verb.LOCK, Audit.DENIALS),
  QUEUE_CREATE("queue.create", Verb.LOCK, Audit.DENIALS),
  QUEUE_PUT("queue.put", Verb.LOCK, Audit.DENIALS),
  QUEUE_DELETE("queue.delete", Verb.LOCK, Audit.DENIALS),
  EVENT_FIRE("event.fire", Verb.WRITE, Audit.ALWAYS),

  // Raw access to tree nodes
  NODE_PUT("node.put", Verb.WRITE, Audit.ALWAYS),
  NODE_DELETE("node.delete", Verb.WRITE, Audit.ALWAYS),
  /** Creates an ephemeral, expiring or sequential node. */
  TRANSIENT_NODE_PUT("node.put", Verb.WRITE, Audit.DENIALS),

  // Access control and the cluster
  ROLE_PUT("role.put", Verb.ADMIN, Audit.ALWAYS),
  ROLE_DELETE("role.delete", Verb.ADMIN, Audit.ALWAYS),
  TOKEN_CREATE("token.create", Verb.ADMIN, Audit.ALWAYS),
  TOKEN_DELETE("token.delete", Verb.ADMIN, Audit.ALWAYS),
  USER_PUT("user.put", Verb.ADMIN, Audit.ALWAYS),
  USER_DELETE("user.delete", Verb.ADMIN, Audit.ALWAYS),
  BACKUP_SAVE("backup.save", Verb.ADMIN, Audit.ALWAYS),
  NAMESPACE_RESTORE("namespace.restore", Verb.ADMIN, Audit.ALWAYS),
  CLUSTER_ADD("cluster.add", Verb.ADMIN, Audit.ALWAYS),
  CLUSTER_PROMOTE("cluster.promote", Verb.ADMIN, Audit.ALWAYS),
  CLUSTER_REMOVE("cluster.remove", Verb.ADMIN, Audit.ALWAYS),
  CLUSTER_TRANSFER("cluster.transfer", Verb.ADMIN, Audit.ALWAYS),
  SETTINGS_PUT("settings.put", Verb.ADMIN, Audit.ALWAYS),
  USER_PASSWORD("user.password", null, Audit.ALWAYS),
  SIGN_IN("sign-in", null, Audit.ALWAYS),
  /** One step of a single sign-on exchange. The last step is also audited as {@link #SIGN_IN}. */
  SSO_STEP("sign-in", null, Audit.DENIALS),
  SIGN_OUT("sign-out", null, Audit.DENIALS),

  /** A write to a route that does not exist. */
  UNKNOWN("unknown", Verb.ADMIN, Audit.ALWAYS);

  private enum Audit {
    ALWAYS,
    /** Routine traffic would bury everything else, so only denied attempts are recorded. */
    DENIALS
  }

  private final String auditName;
  private final @Nullable Verb verb;
  private final Audit audit;

  Action(String auditName, @Nullable Verb verb, Audit audit) {
    this.auditName = auditName;
    this.verb = verb;
    this.audit = audit;
  }

  public String auditName() {
    return auditName;
  }

  /** Returns the required verb, or null if any permission on the resource or below it is enough. */
  public @Nullable Verb verb() {
    return verb;
  }

  public boolean isAlwaysAudited() {
    return audit == Audit.ALWAYS;
  }

  /** Heartbeats are exempt from rate limits: a throttled client must not be declared dead. */
  boolean isRateLimited() {
    return switch (this) {
      case SESSION_CREATE, SESSION_PUT, SESSION_DELETE, SESSION_STREAM -> false;
      default -> verb != Verb.REGISTER;
    };
  }

  boolean countsAsWrite() {
    return verb != null && verb != Verb.READ && this != ADMIN_READ;
  }
}
