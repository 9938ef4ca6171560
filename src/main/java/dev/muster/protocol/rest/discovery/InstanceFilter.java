package dev.muster.protocol.rest.discovery;

import static dev.muster.error.MusterException.invalidParameter;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.instance.Health;
import dev.muster.format.selector.Selector;
import dev.muster.format.selector.SelectorException;
import dev.muster.service.RequestLimits;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The query parameters that filter instances. */
public record InstanceFilter(
    @Parameter(
            description =
                "`passing` returns instances that accept new traffic; `warning` also returns those"
                    + " with a warning. The default is all instances, including those taken out"
                    + " of traffic (except in the compact form)")
        @RestQuery
        @Schema(enumeration = {"passing", "warning"})
        @Nullable String health,
    @Parameter(description = "Comma-separated tags. An instance must have all of them") @RestQuery
        @Nullable String tag,
    @Parameter(
            description =
                "A selector over id, address, zone, region, version, tag.NAME and the metadata:"
                    + " `version in (2.0, 2.1), team=cart, !canary`")
        @RestQuery
        @Nullable String where,
    @Parameter(description = "Requires this named port. The compact form returns that port")
        @RestQuery
        @Nullable String port,
    @Parameter(
            description =
                "`own` returns only this region's instances, and `all` also those of other regions."
                    + " By default, a list has other regions' instances only during a failover, and"
                    + " Prometheus' targets never do")
        @RestQuery
        @Schema(enumeration = {"own", "all"})
        @Nullable String regions) {

  /** The parameters that order instances by proximity to the client and select a subset. */
  public record Preferences(
      @Parameter(description = "The consumer's zone. The nearest instances are listed first")
          @RestQuery
          @Nullable String zone,
      @Parameter(description = "The consumer's region. Its zones are preferred over others")
          @RestQuery
          @Nullable String region,
      @Parameter(description = "Omits more distant instances if this many nearer ones get traffic")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          int spillBelow,
      @Parameter(description = "Returns a stable subset of at most this size for each `client`")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          int subset,
      @Parameter(description = "The consumer's name, which determines its `subset`") @RestQuery
          @Nullable String client) {
    private Selection.@Nullable Locality locality() {
      if (zone != null || region != null) {
        return new Selection.Locality(notEmpty("zone", zone), notEmpty("region", region));
      }
      if (spillBelow > 0) {
        throw invalidParameter("spillBelow", "requires 'zone' or 'region'");
      }
      return null;
    }

    private String consumer() {
      String name = client == null ? "" : client;
      if (name.length() > 128 || name.isEmpty() != (subset == 0)) {
        throw invalidParameter(
            "client", "must be sent together with 'subset' and have 1 to 128 characters");
      }
      return name;
    }
  }

  Selection selection(@Nullable Failover defaultRegions) {
    return selection(new Preferences(null, null, 0, 0, null), null, defaultRegions);
  }

  Selection selection(
      Preferences preferences, @Nullable Health defaultHealth, @Nullable Failover defaultRegions) {
    return new Selection(
        health == null ? defaultHealth : Health.find(health),
        tags(),
        selector(),
        notEmpty("port", port),
        preferences.locality(),
        preferences.spillBelow(),
        preferences.subset(),
        preferences.consumer(),
        regions == null ? defaultRegions : Failover.valueOf(regions.toUpperCase(Locale.ROOT)));
  }

  private SortedSet<String> tags() {
    SortedSet<String> tags = new TreeSet<>(tag == null ? List.of() : List.of(tag.split(",", -1)));
    if (tags.contains("") || tags.size() > DiscoveryLimits.TAGS_MAX) {
      throw invalidParameter(
          "tag", "must be a comma-separated list of at most " + DiscoveryLimits.TAGS_MAX + " tags");
    }
    return tags;
  }

  private Selector selector() {
    try {
      return Selector.parse(where == null ? "" : where);
    } catch (SelectorException e) {
      throw invalidParameter("where", "is not a valid selector: " + e.getMessage());
    }
  }

  private static @Nullable String notEmpty(String parameter, @Nullable String value) {
    if ("".equals(value)) {
      throw invalidParameter(parameter, "must not be empty");
    }
    return value;
  }
}
