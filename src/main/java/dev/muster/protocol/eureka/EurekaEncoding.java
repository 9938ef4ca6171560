package dev.muster.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.adapter.Exchange;
import java.util.Locale;

/** The two representations of every resource. */
enum EurekaEncoding {
  JSON("application/json"),
  XML("application/xml");

  final String mediaType;

  EurekaEncoding(String mediaType) {
    this.mediaType = mediaType;
  }

  static EurekaEncoding accepted(Exchange exchange) {
    return exchange.header("Accept").toLowerCase(Locale.ROOT).contains("json") ? JSON : XML;
  }

  static JsonNode decode(Exchange exchange, byte[] body) {
    return exchange.header("Content-Type").toLowerCase(Locale.ROOT).contains("xml")
        ? EurekaXml.toJson(body)
        : Json.decode(body, JsonNode.class);
  }

  byte[] fromJson(byte[] json) {
    return this == JSON ? json : EurekaXml.fromJson(json);
  }
}
