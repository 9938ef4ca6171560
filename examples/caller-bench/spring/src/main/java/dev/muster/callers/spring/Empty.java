package dev.muster.callers.spring;

import jakarta.servlet.Filter;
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

/** An endpoint that does nothing, at one path with the starter's counting and at one without. */
@RestController
@ConditionalOnProperty("bench.counting")
class Empty {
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
}
