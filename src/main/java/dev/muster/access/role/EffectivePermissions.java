package dev.muster.access.role;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import java.util.List;

/**
 * A snapshot of an identity's grants, for connections that check permissions too often to look up
 * their roles each time.
 */
public record EffectivePermissions(List<Grant> grants) {
  public static final EffectivePermissions ALL = new EffectivePermissions(Role.ADMIN.grants());

  public static final EffectivePermissions NONE = new EffectivePermissions(List.of());

  public EffectivePermissions {
    grants = List.copyOf(grants);
  }

  public boolean allows(Verb verb, Address address) {
    return grants.stream().anyMatch(grant -> grant.allows(verb, address));
  }

  /** Returns whether the verb is allowed on the address or on anything below it. */
  public boolean allowsAtOrBelow(Verb verb, Address address) {
    return grants.stream().anyMatch(grant -> grant.allowsAtOrBelow(verb, address));
  }
}
