// The parts of the agent API that the adapter uses. The fields are described in node/protocols/agent-api.

using System.IO;
using System.Runtime.Serialization;
using System.Runtime.Serialization.Json;

namespace Quorate.Adfs
{
    [DataContract]
    sealed class Enrol
    {
        [DataMember(Name = "name")] public string Name { get; set; }
        [DataMember(Name = "version")] public string Version { get; set; } = Release.Version;
        [DataMember(Name = "idempotency_key")] public string Key { get; set; }
    }

    [DataContract]
    sealed class Enrolled
    {
        [DataMember(Name = "credential", IsRequired = true)] public string Credential { get; set; }
    }

    [DataContract]
    sealed class CheckIn
    {
        [DataMember(Name = "version")] public string Version { get; set; } = Release.Version;
        [DataMember(Name = "enforced")] public bool? Enforced { get; set; }
    }

    [DataContract]
    sealed class CheckedIn { }

    [DataContract]
    sealed class Login
    {
        [DataMember(Name = "user")] public string User { get; set; }
        [DataMember(Name = "typed")] public string Typed { get; set; }
        [DataMember(Name = "state", EmitDefaultValue = false)] public string State { get; set; }
        [DataMember(Name = "address", EmitDefaultValue = false)] public string Address { get; set; }
        [DataMember(Name = "kind")] public string Kind { get; set; } = "adfs";
        [DataMember(Name = "idempotency_key")] public string Key { get; set; }
    }

    [DataContract]
    sealed class LoginResult
    {
        [DataMember(Name = "result", IsRequired = true)] public string Verdict { get; set; }
        [DataMember(Name = "challenge")] public Challenge Challenge { get; set; }
        [DataMember(Name = "message")] public string Message { get; set; }
    }

    [DataContract]
    sealed class Challenge
    {
        [DataMember(Name = "state")] public string State { get; set; }
        [DataMember(Name = "takes_code")] public bool TakesCode { get; set; }
        [DataMember(Name = "has_pin")] public bool HasPin { get; set; }
        [DataMember(Name = "waits")] public bool Waits { get; set; }
        [DataMember(Name = "number")] public string Number { get; set; }
        [DataMember(Name = "sent_to")] public string SentTo { get; set; }
        [DataMember(Name = "choices")] Choice[] Offered { get; set; }

        public Choice[] Choices => Offered ?? new Choice[0];
    }

    [DataContract]
    sealed class Choice
    {
        [DataMember(Name = "answer")] public string Answer { get; set; }
        [DataMember(Name = "method")] public string Method { get; set; }
        [DataMember(Name = "hint")] public string Hint { get; set; }
    }

    static class Json
    {
        public static T Read<T>(Stream json) => (T)new DataContractJsonSerializer(typeof(T)).ReadObject(json);

        public static byte[] Write(object value)
        {
            var json = new MemoryStream();
            new DataContractJsonSerializer(value.GetType()).WriteObject(json, value);
            return json.ToArray();
        }
    }
}
