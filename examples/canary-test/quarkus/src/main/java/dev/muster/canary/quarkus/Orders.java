package dev.muster.canary.quarkus;

import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Takes orders into a table whose name it reads only at the start, and responds with that name. */
@Path("/orders")
public class Orders {
  private final String table;

  Orders(@ConfigProperty(name = "orders.table", defaultValue = "orders") String table) {
    this.table = table;
  }

  @POST
  public Response order() {
    return Response.status(table.startsWith("orders") ? 200 : 500).entity(table).build();
  }
}
