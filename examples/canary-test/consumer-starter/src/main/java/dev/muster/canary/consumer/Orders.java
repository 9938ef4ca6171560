package dev.muster.canary.consumer;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.CommonContainerStoppingErrorHandler;
import org.springframework.kafka.listener.CommonErrorHandler;

/** Consumes a topic, without a port or a health check. */
@SpringBootApplication(proxyBeanMethods = false)
public class Orders {
  public static void main(String[] args) {
    var application = new SpringApplication(Orders.class);
    application.setKeepAlive(true); // Otherwise an exit would reveal the stopped consumer.
    application.run(args);
  }

  /** Stops the consumer at its first failure, so that no order is skipped. */
  @Bean
  static CommonErrorHandler errorHandler() {
    return new CommonContainerStoppingErrorHandler();
  }

  @KafkaListener(topics = "${orders.topic}")
  void take(String order) {
    System.out.println("Took " + order);
  }
}
