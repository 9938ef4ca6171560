package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Counters;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.CounterService;
import dev.muster.service.coordination.CounterService.CounterChanged;
import dev.muster.service.coordination.CounterService.CounterDeleted;
import dev.muster.service.coordination.CounterService.CounterPage;
import dev.muster.service.coordination.CounterService.CounterValue;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/counters")
@Tag(name = "Coordination")
public class CountersResource {
  private final CounterService counters;

  CountersResource(CounterService counters) {
    this.counters = counters;
  }

  public record CounterPath(@RestPath String namespace, @RestPath String counter) {
    PrimitiveKey key() {
      return Counters.key(NamespaceChecks.requireName(namespace), counter);
    }
  }

  public record Addition(Long add) {}

  public record CounterBody(Long value) {}

  @GET
  @Operation(operationId = "listCounters", summary = "List counters by name")
  public Uni<Versioned<CounterPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return counters.list(call(), namespace, page.cursor(), poll.strictOptions());
  }

  @GET
  @Path("/{counter}")
  @Operation(operationId = "getCounter", summary = "Read a counter, which is 0 if it is not set")
  public Uni<Versioned<CounterValue>> get(@BeanParam CounterPath path, @BeanParam PollParams poll) {
    return counters.get(call(), path.key(), poll.strictOptions());
  }

  @POST
  @Path("/{counter}")
  @Operation(operationId = "addToCounter", summary = "Add to or subtract from a counter atomically")
  @Performs(Action.COUNTER_CREATE)
  @Accepts(ApiHeader.FENCE)
  public Uni<Versioned<CounterChanged>> add(@BeanParam CounterPath path, Addition body) {
    return counters.add(call(), path.key(), body.add());
  }

  @PUT
  @Path("/{counter}")
  @Operation(operationId = "putCounter", summary = "Set or compare-and-set a counter")
  @Performs(Action.COUNTER_PUT)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses(201)
  public Uni<Versioned<CounterChanged>> put(@BeanParam CounterPath path, CounterBody body) {
    return counters.set(call(), path.key(), body.value(), precondition());
  }

  @DELETE
  @Path("/{counter}")
  @Operation(operationId = "deleteCounter", summary = "Delete a counter, which resets it to 0")
  @Performs(Action.COUNTER_DELETE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<CounterDeleted>> delete(@BeanParam CounterPath path) {
    Precondition precondition = precondition();
    if (precondition instanceof Precondition.Absent) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "'If-None-Match: *' cannot be used with DELETE.");
    }
    return counters.delete(call(), path.key(), precondition);
  }
}
