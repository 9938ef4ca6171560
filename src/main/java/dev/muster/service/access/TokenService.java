package dev.muster.service.access;

import static dev.muster.service.access.AccessService.ACCESS;

import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Manages API tokens. */
@Singleton
public class TokenService {
  private static final String AUDIT_SUBJECT_PREFIX = "access/tokens/";

  private final Tokens tokens;
  private final BlockingQueries queries;

  TokenService(Tokens tokens, BlockingQueries queries) {
    this.tokens = tokens;
    this.queries = queries;
  }

  public record TokenInfo(
      String name,
      List<String> roles,
      String created,
      String createdBy,
      @Nullable String expires,
      @Nullable String lastUsed,
      long revision) {}

  public record TokenPage(List<TokenInfo> tokens, @Nullable String next) {}

  public record NewToken(String name, String token, long revision) {}

  public Uni<Versioned<TokenPage>> list(Call call, Cursor cursor, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, ACCESS)
        .run(() -> queries.read(call, options, state -> page(state, cursor)));
  }

  public Uni<Versioned<NewToken>> create(Call call, Tokens.Spec spec) {
    Map<String, String> details = Map.of("roles", String.join(",", spec.roles()));
    return call.perform(Action.TOKEN_CREATE, ACCESS)
        .submit(
            () ->
                tokens.create(
                    spec,
                    call.recordAuditDetails(
                        Action.TOKEN_CREATE, AUDIT_SUBJECT_PREFIX + spec.name(), details)),
            created -> {
              call.markSecretRevealed();
              var token = new NewToken(spec.name(), created.text(), created.revision());
              return Versioned.at(created.revision(), token).createdIf(true);
            });
  }

  public Uni<Versioned<Deleted>> delete(Call call, String name, Precondition precondition) {
    return call.perform(Action.TOKEN_DELETE, ACCESS)
        .submit(
            () ->
                tokens.delete(
                    name,
                    precondition,
                    call.recordAuditDetails(
                        Action.TOKEN_DELETE, AUDIT_SUBJECT_PREFIX + name, Map.of())),
            revision -> Deleted.at(revision, name));
  }

  private static TokenPage page(State state, Cursor cursor) {
    return cursor.page(Tokens.nodes(state), TokenService::info, TokenPage::new);
  }

  private static TokenInfo info(String name, Node node) {
    Token token = Token.of(name, node);
    return new TokenInfo(
        token.name(),
        token.roles(),
        Instant.ofEpochMilli(token.createdMillis()).toString(),
        token.createdBy(),
        timestamp(token.expiresMillis()),
        timestamp(token.lastUsedMillis()),
        node.stat().modifiedRevision());
  }

  static @Nullable String timestamp(@Nullable Long millis) {
    return millis == null ? null : Instant.ofEpochMilli(millis).toString();
  }
}
