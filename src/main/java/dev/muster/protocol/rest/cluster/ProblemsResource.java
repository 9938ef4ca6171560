package dev.muster.protocol.rest.cluster;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Versioned;
import dev.muster.service.problem.ProblemService;
import dev.muster.service.problem.ProblemView.ProblemList;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

@Path("/api/v1/problems")
@Tag(name = "Cluster")
public class ProblemsResource {
  private final ProblemService problems;

  ProblemsResource(ProblemService problems) {
    this.problems = problems;
  }

  @GET
  @Operation(operationId = "listProblems", summary = "List the problems that the caller may see")
  public Uni<Versioned<ProblemList>> list(@BeanParam ReadParams read) {
    return problems.list(call(), read.options());
  }
}
