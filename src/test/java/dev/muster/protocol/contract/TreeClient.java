package dev.muster.protocol.contract;

final class TreeClient extends HttpProtocolClient {
  TreeClient(Login login) {
    super(login);
  }

  @Override
  String itemPath(String item) {
    return "/tree/config/" + login.namespace() + "/" + item;
  }

  @Override
  public String describe(String service, String id) {
    String path = String.join("/", "/tree/services", login.namespace(), service, id);
    return get(path).body() + get(path + "?stat").body();
  }
}
