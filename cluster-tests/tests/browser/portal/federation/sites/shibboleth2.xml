<!-- Relative paths refer to the package's own files, so its attribute and security policies apply. -->
<SPConfig xmlns="urn:mace:shibboleth:3.0:native:sp:config">
  <UnixListener address="${FOLDER}/shibd.sock"/>
  <ApplicationDefaults entityID="${SITE}/shibboleth" homeURL="${SITE}/private/" REMOTE_USER="persistent-id">
    <Sessions relayState="ss:mem" checkAddress="false" handlerSSL="true" cookieProps="https" redirectLimit="exact">
      <SSO entityID="${ISSUER}/saml/metadata">SAML2</SSO>
      <Logout>SAML2 Local</Logout>
      <Handler type="MetadataGenerator" Location="/Metadata"/>
    </Sessions>
    <Errors styleSheet="data:text/css,"/>
    <MetadataProvider type="XML" validate="true" path="${FOLDER}/idp.xml"/>
    <AttributeExtractor type="XML" path="attribute-map.xml"/>
    <AttributeExtractor type="XML">
      <Attributes xmlns="urn:mace:shibboleth:2.0:attribute-map">
        <Attribute name="urn:oid:0.9.2342.19200300.100.1.3" id="email"/>
        <Attribute name="team" id="team"/>
      </Attributes>
    </AttributeExtractor>
    <AttributeFilter type="XML" path="attribute-policy.xml"/>
    <CredentialResolver type="File" key="${FOLDER}/sp.key" certificate="${FOLDER}/sp.pem"/>
  </ApplicationDefaults>
  <SecurityPolicyProvider type="XML" path="security-policy.xml"/>
  <ProtocolProvider type="XML" path="protocols.xml"/>
</SPConfig>
