package dev.muster.service;

import dev.muster.subscription.ClientIdentity;
import java.util.List;

/** Decides under which name a watch is listed. A listed watch shows that a process still runs. */
public interface WatcherNames {
  /** Returns the caller, without its name if that is another's in any of the namespaces. */
  ClientIdentity watcher(Call call, List<String> namespaces);
}
