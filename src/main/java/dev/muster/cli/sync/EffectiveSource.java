package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.error.MusterException;
import dev.muster.format.edit.PropertyForm;
import java.util.Map;
import java.util.Set;

/** An application's effective configuration as one file. */
final class EffectiveSource implements SyncSource {
  /** The forms whose usual readers, Spring and Quarkus, resolve the remaining references. */
  private static final Set<PropertyForm> RESOLVED_BY_READER =
      Set.of(PropertyForm.PROPERTIES, PropertyForm.YAML);

  private final AppValues values;
  private final PropertyForm form;
  private final String envPrefix;
  private final String file;

  EffectiveSource(AppValues values, PropertyForm form, String envPrefix, String file) {
    this.values = values;
    this.form = form;
    this.envPrefix = envPrefix;
    this.file = file;
  }

  /** Parses the value of {@code --as}. */
  static PropertyForm form(String name) {
    return PropertyForm.named(name)
        .orElseThrow(() -> new CliException("--as must be properties, yaml, flat, typed or env."));
  }

  @Override
  public Snapshot read(boolean isLocal) {
    AppValues.Reading reading = values.read(isLocal);
    Map<String, Long> revisions = reading.response().layerRevisions();
    if (reading.problem() != null) {
      return Snapshot.unusable(revisions, reading.problem());
    }
    if (!reading.unresolved().isEmpty() && !RESOLVED_BY_READER.contains(form)) {
      var first = reading.unresolved().entrySet().iterator().next();
      return Snapshot.unusable(
          revisions,
          reading.response().describeUnresolved(first.getKey(), first.getValue())
              + " If the program resolves references, use muster sync --keep-references.");
    }
    try {
      return new Snapshot(
          Map.of(file, form.write(reading.properties(), envPrefix)), revisions, reading.mask());
    } catch (MusterException e) {
      return Snapshot.unusable(revisions, e.detail());
    }
  }

  @Override
  public boolean awaitChange(Agent agent) throws InterruptedException {
    return agent.awaitChange(values.poll());
  }
}
