package dev.muster.service.discovery;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Safeguards;
import java.util.Map;

/** What a client registers, before an operator's override is applied to it. */
public interface Overridable {
  /** Returns the instance to store. The override is empty if there is none. */
  Instance with(Map<String, String> override);

  Safeguards safeguards();

  /** Returns the details to audit if the registration disables or enables the instance. */
  Map<String, String> auditFacts();
}
