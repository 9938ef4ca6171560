package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import feign.Capability;
import feign.Client;
import feign.RequestTemplate;
import feign.Response;
import java.io.IOException;

/** Counts the calls of each Feign client under its name. It is public for Feign's reflection. */
public final class FeignCalls implements Capability {
  private final SourceCounter counter;

  FeignCalls(SourceCounter counter) {
    this.counter = counter;
  }

  @Override
  public Client enrich(Client client) {
    return (request, options) -> {
      RequestTemplate template = request.requestTemplate();
      boolean isNamed = template != null && template.feignTarget() != null;
      SourceCounter.Call call =
          counter.startCall(isNamed ? template.feignTarget().name() : SourceCounter.OTHERS);
      try {
        Response response = client.execute(request, options);
        call.finish(response.status());
        return response;
      } catch (IOException | RuntimeException e) {
        call.fail();
        throw e;
      }
    };
  }
}
