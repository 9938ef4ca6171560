package dev.muster.service.config;

import dev.muster.config.secret.TextCipher;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.Supplier;

/** Encrypts and decrypts single {@code {cipher}} values for Spring Cloud Config. */
@Singleton
public class CipherService {
  private final TextCipher cipher;

  CipherService(TextCipher cipher) {
    this.cipher = cipher;
  }

  /** Encrypts a text for a caller with any permission on the namespace's items. */
  public Uni<String> encrypt(Call call, String namespace, String text) {
    return run(
        call.perform(Action.BROWSE, Addresses.configs(namespace)),
        () -> cipher.encrypt(text),
        ErrorCode.INVALID_PARAMETER,
        "The {key:...} or {secret:...} prefix selects no key in the key store.");
  }

  /** Decrypts a text. All namespaces share the key, so this needs the reveal permission on all. */
  public Uni<String> decrypt(Call call, String text) {
    return run(
        call.perform(Action.SECRET_REVEAL, Addresses.NAMESPACES),
        () -> cipher.decrypt(text),
        ErrorCode.INVALID_PARAMETER,
        "The text was not encrypted with this key.");
  }

  public Uni<String> publicKey(Call call, String namespace) {
    return run(
        call.perform(Action.BROWSE, Addresses.configs(namespace)),
        cipher::publicKey,
        ErrorCode.NOT_FOUND,
        "The key is symmetric and has no public part.");
  }

  private Uni<String> run(
      ServiceOperation operation, Supplier<Optional<String>> work, ErrorCode code, String detail) {
    Supplier<Versioned<String>> result =
        () -> {
          if (!cipher.hasKey()) {
            throw new MusterException(
                ErrorCode.NOT_FOUND,
                "No key is configured. Set muster.spring.encrypt.key or a key store.");
          }
          return Versioned.of(work.get().orElseThrow(() -> new MusterException(code, detail)));
        };
    return operation.run(() -> Workers.offload(result)).map(Versioned::get);
  }
}
