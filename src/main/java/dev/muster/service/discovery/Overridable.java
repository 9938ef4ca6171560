package dev.muster.service.discovery;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Safeguards;
import java.util.Map;

/** A client's registration, to which an operator's override can be applied. */
public interface Overridable {
  /** Returns the instance to store. The override is empty if there is none. */
  Instance withOverride(Map<String, String> override);

  Safeguards safeguards();

  /** Returns the details to audit if the registration disables or enables the instance. */
  Map<String, String> auditDetails();
}
