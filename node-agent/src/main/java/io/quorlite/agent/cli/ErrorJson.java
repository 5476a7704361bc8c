package io.quorlite.agent.cli;

import com.google.gson.JsonObject;
import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.http.ErrorReply;
import io.quorlite.agent.http.Json;
import io.quorlite.agent.refusal.AgentException;

/** Formats an error as JSON for standard error. */
final class ErrorJson {
    private ErrorJson() {}

    static String of(AgentException error) {
        JsonObject json = new JsonObject();
        json.addProperty("apiVersion", Configuration.API_VERSION);
        Json.tree(ErrorReply.of(error))
                .getAsJsonObject()
                .entrySet()
                .forEach(entry -> json.add(entry.getKey(), entry.getValue()));
        return Json.write(json);
    }
}
