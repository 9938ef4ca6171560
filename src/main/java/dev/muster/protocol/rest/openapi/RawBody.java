package dev.muster.protocol.rest.openapi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents a request body that the endpoint reads as bytes. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RawBody {
  /** The media types. Generated clients send the first one. */
  String[] value() default {"application/octet-stream"};
}
