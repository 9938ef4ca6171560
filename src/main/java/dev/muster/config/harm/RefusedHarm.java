package dev.muster.config.harm;

import java.util.List;

/** All findings of one harm, as far as the reader may see them. The names are part of the API. */
public record RefusedHarm(
    String harm, String detail, List<String> items, List<String> applications) {}
