package dev.muster.reports;

import feign.Client;
import feign.Request;
import feign.Response;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.config.annotation.CorsRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** A servlet application with a database, a cache, jobs and a Feign client. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableCaching
@EnableScheduling
@EnableFeignClients(clients = Clinic.Visits.class)
@EnableConfigurationProperties(Clinic.Settings.class)
@RestController
class Clinic implements WebMvcConfigurer {
  @Autowired Settings settings;
  volatile Request.Options lastOptions;

  @Bean
  static InitializingBean migration(JdbcTemplate database) {
    return () -> database.execute("create table if not exists vets (name text)");
  }

  @Bean
  Client feignClient() {
    return (request, options) -> {
      lastOptions = options;
      return Response.builder().request(request).status(204).build();
    };
  }

  @Override
  public void addCorsMappings(CorsRegistry registry) {
    registry.addMapping("/greeting").allowedOrigins(settings.origin);
  }

  @GetMapping("/greeting")
  String greeting() {
    return settings.greeting;
  }

  @CrossOrigin("${vets.origin}")
  @GetMapping("/vets")
  void vets() {}

  @GetMapping("/closed")
  void closed() {
    throw new ResponseStatusException(HttpStatus.CONFLICT, "Closed today");
  }

  @Scheduled(cron = "${reminders.cron}")
  void remind() {}

  @Bean
  static SchedulingConfigurer cleanup(Settings settings) {
    return tasks -> tasks.addCronTask(() -> {}, settings.cleanupCron);
  }

  @FeignClient("visits")
  interface Visits {
    @GetMapping("/visits")
    void list();
  }

  @ConfigurationProperties("clinic")
  static class Settings {
    private volatile String greeting;
    private volatile String origin;
    private volatile String cleanupCron;

    void setGreeting(String greeting) {
      this.greeting = greeting;
    }

    void setOrigin(String origin) {
      this.origin = origin;
    }

    void setCleanupCron(String cleanupCron) {
      this.cleanupCron = cleanupCron;
    }
  }
}
