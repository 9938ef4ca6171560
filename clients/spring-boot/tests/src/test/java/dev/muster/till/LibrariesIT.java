package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import dev.muster.shop.Fixture;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.jasypt.iv.RandomIvGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Tests the starter beside libraries that read or change the environment. */
class LibrariesIT extends Fixture {
  @Test
  void jasyptDecryptsEveryVersion() throws Exception {
    StandardPBEStringEncryptor jasypt = new StandardPBEStringEncryptor();
    jasypt.setAlgorithm("PBEWITHHMACSHA512ANDAES_256");
    jasypt.setIvGenerator(new RandomIvGenerator());
    jasypt.setPassword("key");
    String version = "till: {lanes: %d, secret: 'ENC(%s)'}";
    operator.put("shop.yml", version.formatted(3, jasypt.encrypt("one")));
    TillProperties till =
        start(Till.application(Jasypt.class), "jasypt.encryptor.password=key")
            .getBean(TillProperties.class);
    assertThat(till.getSecret()).isEqualTo("one");

    publish(version.formatted(4, jasypt.encrypt("two")), "applied");
    publish(version.formatted(5, "damaged"), "failed");
    assertThat(till.getLanes()).isEqualTo(4);
    assertThat(till.getSecret()).isEqualTo("two");
  }

  @EnableEncryptableProperties
  static class Jasypt {}

  @ParameterizedTest(name = "bootstrap: {0}")
  @ValueSource(booleans = {false, true})
  void springCloudDecryptsWithTheApplicationsKey(boolean hasBootstrap) throws Exception {
    var cipher = new EncryptorFactory().create("key");
    operator.put("shop.yml", "till.secret: '{cipher}" + cipher.encrypt("one") + "'");
    TillProperties till =
        start(
                Till.application(),
                "encrypt.key=key",
                "spring.cloud.bootstrap.enabled=" + hasBootstrap)
            .getBean(TillProperties.class);
    assertThat(till.getSecret()).isEqualTo("one");

    publish("till.secret: '{cipher}" + cipher.encrypt("two") + "'", "applied");
    publish("till.secret: '{cipher}damaged'", "failed");
    assertThat(till.getSecret()).isEqualTo("two");
    publish("till: {secret: plain, lanes: 2}", "applied");
    assertThat(till.getSecret()).isEqualTo("plain");
  }

  @Test
  void feignFollowsItsUrl() throws Exception {
    String port =
        start(Till.application(Echo.class).web(WebApplicationType.SERVLET), "muster.enabled=false")
            .getEnvironment()
            .getProperty("local.server.port");
    String url = "spring.cloud.openfeign.client.config.echo.url: http://127.0.0.1:" + port;
    operator.put("shop.yml", url + "/old");
    EchoClient client =
        start(Till.application(Feign.class), "spring.cloud.openfeign.client.refresh-enabled=true")
            .getBean(EchoClient.class);
    assertThat(client.path()).isEqualTo("old");
    publish(url + "/new", "applied");
    assertThat(client.path()).isEqualTo("new");
  }

  @RestController
  static class Echo {
    @GetMapping("/{path}/echo")
    String echo(@PathVariable String path) {
      return path;
    }
  }

  @EnableFeignClients(clients = EchoClient.class)
  static class Feign {
    @Bean
    feign.codec.Decoder decoder() {
      return new feign.codec.StringDecoder();
    }
  }

  @FeignClient("echo")
  interface EchoClient {
    @GetMapping("/echo")
    String path();
  }
}
