package dev.muster.system.gateway;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A gateway whose routes come from the discovery locator. */
@SpringBootApplication
public class Gateway {}
