package dev.muster.cli.api;

import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * Holds {@code ApiClient.JSON}. Java initializes an interface's field only when it is used, and
 * creating the mapper would take a tenth of the time of a read, which does not need it.
 */
interface LazyMapper {
  ObjectMapper JSON = new ObjectMapper();
}
