/** Authorizes, validates and audits the API's operations on bridges, and builds their responses. */
@NullMarked
package dev.muster.bridge.service;

import org.jspecify.annotations.NullMarked;
