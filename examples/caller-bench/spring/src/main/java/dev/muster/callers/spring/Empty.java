package dev.muster.callers.spring;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * Endpoints that do as little as possible, each at one path with the starter's counting and at one
 * without.
 */
@RestController
@ConditionalOnProperty("bench.counting")
class Empty {
  private static final Logger LOG = LoggerFactory.getLogger("stock");

  private final RestTemplate uncounted = new RestTemplate();
  private final RestTemplate counted;

  Empty(@Qualifier("counted") RestTemplate counted) {
    this.counted = counted;
  }

  @Bean
  static RestTemplate counted() {
    return new RestTemplate();
  }

  @Bean
  static FilterRegistrationBean<Filter> counting(@Qualifier("musterCountingFilter") Filter filter) {
    var registration = new FilterRegistrationBean<>(filter);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    registration.addUrlPatterns("/empty/1/*");
    return registration;
  }

  /** Returns the path below which requests are counted, or not counted. */
  @PostMapping("/empty/handler/{name}")
  String select(@PathVariable("name") String name) {
    return name.equals("request-counts") ? "/empty/1/" : "/empty/0/";
  }

  @GetMapping({"/empty/0/worker", "/empty/1/worker"})
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void onWorker() {}

  /** Only an error is counted. */
  @GetMapping("/empty/{counts}/log")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void log(@PathVariable("counts") boolean counts) {
    LOG.atLevel(counts ? Level.ERROR : Level.WARN).log("Sold out");
  }

  @GetMapping("/empty/{counts}/call")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void call(@PathVariable("counts") boolean counts, HttpServletRequest request) {
    (counts ? counted : uncounted)
        .getForEntity("http://127.0.0.1:" + request.getLocalPort() + "/empty/0/worker", Void.class);
  }
}
