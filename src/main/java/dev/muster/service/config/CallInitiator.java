package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.change.Initiator;
import dev.muster.config.harm.Harm;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.WriteOptions;
import dev.muster.store.core.State;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A call as the initiator of a change, which is told only what the caller may see. */
public class CallInitiator implements Initiator {
  private final Call call;
  private final Set<Harm> allowed;
  private final String namespace;
  private final State state;
  private @Nullable VisibleApplications visible;

  public CallInitiator(Call call, WriteOptions options, State state, String namespace) {
    this.call = call;
    this.allowed = options.allowedIn(state);
    this.namespace = namespace;
    this.state = state;
  }

  private VisibleApplications visible() {
    if (visible == null) {
      visible = new VisibleApplications(call, state, namespace);
    }
    return visible;
  }

  @Override
  public Set<Harm> allowed() {
    return allowed;
  }

  @Override
  public boolean showsContent(String item) {
    return call.isAllowed(Verb.READ, Addresses.item(namespace, item));
  }

  @Override
  public boolean mayReveal(String item) {
    return call.isAllowed(Verb.REVEAL, Addresses.item(namespace, item));
  }

  @Override
  public boolean showsApplication(String name) {
    return visible().includes(name);
  }

  @Override
  public boolean showsCredentials(String application) {
    return visible().includesCredentials(application);
  }
}
