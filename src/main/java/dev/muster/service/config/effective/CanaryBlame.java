package dev.muster.service.config.effective;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.SecretException;
import dev.muster.error.MusterException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the canaries that keep a caller's configuration from loading. It needs a worker. */
record CanaryBlame(EffectiveConfigs configs, Recipient caller) {
  /**
   * Returns the canaries that break the configuration. If only their combination fails, returns all
   * of them, and none if the published configuration fails too.
   *
   * @param items the items that were read for the caller
   * @param named the items that the error names. If one is a canary, the others are not blamed
   */
  List<Rollout> find(Set<String> items, Collection<String> named) {
    List<Rollout> canaries = caller.canaries(items);
    if (canaries.isEmpty() || failsWith(null)) {
      return List.of();
    }
    List<Rollout> blamed = canaries.stream().filter(each -> named.contains(each.item())).toList();
    List<Rollout> used = blamed.isEmpty() ? canaries : blamed;
    List<Rollout> broken = used.stream().filter(this::failsWith).toList();
    return broken.isEmpty() ? used : broken;
  }

  private boolean failsWith(@Nullable Rollout canary) {

    try {
      var viewer = new OneCanary(new SearchTrace(caller, item -> {}), canary);
      Layers layers = configs.layers(caller.state(), caller.query().client(), viewer);
      EffectiveConfig.of(layers, caller.query().resolve());
      return !layers.withheld().isEmpty();
    } catch (SecretException keyFailure) {
      throw keyFailure;
    } catch (MusterException e) {
      return true;
    }
  }

  /** A viewer that receives at most one rollout. */
  private record OneCanary(Viewer caller, @Nullable Rollout canary) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return caller.mayReveal(item);
    }

    @Override
    public void checkRead(String item) {
      caller.checkRead(item);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return canary != null && rollout.sharesPlanWith(canary);
    }
  }
}
