/** Loads, validates and applies configuration. Not part of the API. */
@NullMarked
package dev.muster.spring.config;

import org.jspecify.annotations.NullMarked;
