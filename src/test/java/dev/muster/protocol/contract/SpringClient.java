package dev.muster.protocol.contract;

final class SpringClient extends HttpProtocolClient {
  SpringClient(Login login) {
    super(login);
  }

  @Override
  String root() {
    return "/ns/" + login.namespace() + "/spring";
  }

  @Override
  String itemPath(String item) {
    return "/cart/default/main/" + item;
  }
}
