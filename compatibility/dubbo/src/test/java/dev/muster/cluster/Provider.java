package dev.muster.cluster;

import java.util.Map;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Serves the greeter. Arguments: {@code NAME PORT REGISTRY MODE}. */
final class Provider {

  /** Padding that, with the method names, makes the provider's znode name about 3.5 KiB long. */
  private static final String LONG_TEXT = "findOrdersOfCustomer,".repeat(70);

  private Provider() {}

  public static void main(String[] arguments) {
    String name = arguments[0];
    ServiceConfig<Greeter> service = new ServiceConfig<>();
    service.setInterface(Greeter.class);
    service.setParameters(Map.of("about", LONG_TEXT));
    service.setRef(guest -> name + " greets " + guest);
    DubboBootstrap.getInstance()
        .application(application("greetings"))
        .registry(registry(arguments[2], arguments[3]))
        .protocol(new ProtocolConfig("dubbo", Integer.parseInt(arguments[1])))
        .service(service)
        .start()
        .await();
  }

  /** Configures an application without a file cache in the home directory or a QoS port. */
  static ApplicationConfig application(String name) {
    ApplicationConfig application = new ApplicationConfig(name);
    application.setEnableFileCache(false);
    application.setQosEnable(false);
    return application;
  }

  /**
   * A registry at a ZooKeeper or Nacos address.
   *
   * @param mode what is registered: each {@code interface}, or the {@code instance} as a whole
   */
  static RegistryConfig registry(String address, String mode) {
    RegistryConfig registry = new RegistryConfig(address);
    registry.setRegisterMode(mode);

    return registry;
  }
}
