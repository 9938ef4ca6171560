package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layers;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.NamespaceChecks;

/**
 * Requests an application's effective configuration.
 *
 * @param resolve whether references are resolved
 * @param partial whether secrets that the caller may not reveal are left out, instead of failing
 * @param allCanaries whether every canary counts as published, as an operator's preview
 */
public record AppQuery(ClientSpec client, boolean resolve, boolean partial, boolean allCanaries) {
  public AppQuery(ClientSpec client, boolean resolve, boolean partial) {
    this(client, resolve, partial, false);
  }

  public AppQuery {
    NamespaceChecks.requireName(client.namespace());
  }

  Layers requireNoWithheldSecrets(Layers layers) {
    if (!partial && !layers.withheld().isEmpty()) {
      throw new MusterException(ErrorCode.NOT_ALLOWED, needsReveal(layers))
          .with("verb", Verb.REVEAL.text())
          .with("item", layers.withheld().get(0));
    }
    return layers;
  }

  static String needsReveal(Layers layers) {
    return "This configuration needs the reveal permission on: "
        + String.join(", ", layers.withheld());
  }
}
